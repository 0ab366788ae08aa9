"""The completion script for bash: Typer's, and a correction for macOS's bash 3.2.

Bash 3.2 passes `shop@ma` as one word, but replaces only `@ma`. A later bash passes it so only if it
replaces all of it. The script can distinguish the two, and the program cannot.
"""

from contextlib import suppress
from typing import Final

_SCRIPT: Final = r"""
%(complete_func)s() {
    local IFS=$'\n' word="${COMP_WORDS[COMP_CWORD]}" index
    COMPREPLY=( $( env COMP_WORDS="${COMP_WORDS[*]}" \
                   COMP_CWORD=$COMP_CWORD \
                   %(autocomplete_var)s=complete_bash $1 ) )
    if [[ $word == ?*@* && $COMP_WORDBREAKS == *@* && $2 != ?*@* ]]; then
        for (( index = 0; index < ${#COMPREPLY[@]}; index++ )); do
            COMPREPLY[index]=${COMPREPLY[index]#"${word%%@*}"}
        done
    fi
    return 0
}

complete -o default -F %(complete_func)s %(prog_name)s
"""


def replace_bash_script() -> None:
    """Make `--install-completion` and `--show-completion` use this script."""
    with suppress(ImportError):  # Typer has no public way; without this one, its own script stays
        from typer._completion_shared import _completion_scripts

        _completion_scripts["bash"] = _SCRIPT
