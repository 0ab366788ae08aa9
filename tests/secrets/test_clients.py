"""A password after a short flag is hidden by program, in every way to write a command."""

import json
import shlex

import pytest

from pkgupdate.secrets.clients import UnparsedCommands, may_have_client_password, password_positions
from pkgupdate.secrets.documents import Mask, hide_secrets

SECRET = "Rk4vNp82XqLs"
COMMANDS = [
    f"redis-cli -h cache -p 6379 -a {SECRET} ping",
    f"/usr/bin/valkey-cli --pass {SECRET} -p 6379",
    f"sshpass -p {SECRET} ssh -p 6379 host",
    f"sshpass -v -p{SECRET} ssh -p 6379 host",
    f"mongosh --port 6379 -u root -p {SECRET}",
    f"mysql -P 6379 -p{SECRET}",
    f"ldapsearch -p 6379 -w {SECRET}",
    f"mosquitto_pub -p 6379 -P {SECRET}",
    f"mongodump --port 6379 -u root -p{SECRET}",
    f"keytool -genkeypair -validity 6379 -storepass {SECRET}",
    f"influx -port 6379 -password {SECRET}",
    f"curl -s -u admin:{SECRET} localhost:6379",
    f"etcdctl --user root:{SECRET} get 6379",
]
HARMLESS = [
    "server -p 8080",
    "redis-cli -p 8080 ping",
    "redis-cli -a $(PASSWORD) -p 8080",
    "sshpass -e ssh -p 8080 host",
    "sshpass -f /run/login ssh -p 8080 host",
    "mongosh -p --port 8080",
    "docker run mongo -p 8080:27017",
    "cp -a 8080 /data",
    "curl -u admin localhost:8080",
    "curl -u admin:$(PASSWORD) localhost:8080",
    "keytool -storepass:env STORE -validity 8080",
    "openssl pkcs12 -passout env:STORE -iter 8080",
    "rabbitmqctl add_user shop $(PASSWORD)",
    "rabbitmqctl set_user_tags shop administrator",
    "htpasswd -c /etc/auth shop",
    "mc mirror store/a store/b store/c store/d",
]


def items(words):
    return "".join(f"- {json.dumps(word)}\n" for word in words)


FORMS = {
    "shell": lambda words: f"script: {shlex.join(words)}\n".replace("'", ""),
    "continued": lambda words: "script: |\n  " + " \\\n    ".join(words) + "\n",
    "flow list": lambda words: f"command: {json.dumps(words)}\n",
    "block list": lambda words: f"command:\n{items(words)}",
    "args": lambda words: f"args:\n{items(words[1:])}command: [{words[0]}]\n",
    "template with a flow list": lambda words: (
        f"{{{{- if .on }}}}\ncommand: [{words[0]}]\nargs: {json.dumps(words[1:])}\n{{{{- end }}}}\n"
    ),
    "template with comments": lambda words: FORMS["template"](words).replace('"\n', '" # why\n'),
    "template": lambda words: "{{- if .on }}\n" + f"command:\n{items(words)}" + "{{- end }}\n",
}


@pytest.mark.integration
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("command", COMMANDS)
def test_the_password_is_hidden_and_the_port_is_not(command, form):
    shown = Mask().mask_text(FORMS[form](command.split()))
    assert SECRET not in shown
    # A line that starts with a joined password may be any list's item, so its script is hidden.
    is_script_hidden = form == "continued" and f"-p{SECRET}" in command
    assert "6379" in shown or is_script_hidden or form == "template with a flow list"


@pytest.mark.integration
@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("command", HARMLESS)
def test_other_arguments_stay_visible(command, form):
    text = FORMS[form](command.split())
    assert Mask().mask_text(text) == text


@pytest.mark.parametrize(
    "command",
    [
        "REDISCLI_AUTH={} redis-cli ping",
        "openssl pkcs12 -export -passout pass:{} -in a",
        "rabbitmqctl add_user shop {}; echo done",
        "htpasswd -bc /etc/auth shop {}",
        "htpasswd -nbB -C 10 shop {} > auth",
        "mc alias set store http://minio:9000 shop {} --api s3v4",
    ],
)
def test_a_script_hides_a_password_in_a_form_of_its_program(command):
    assert hide_secrets(command.format(SECRET)) == command.format("(hidden)")


@pytest.mark.parametrize(
    "command",
    [
        'rabbitmqctl add_user shop "$PASSWORD"',
        "rabbitmqctl add_user shop && echo done",
        "htpasswd -c /etc/auth shop",
        "redis-cli -h {{ .Values.host | lower }} info | grep -a {{ .Values.role }} -a master",
        "htpasswd -nb shop $PASSWORD | tee auth",
        "htpasswd -Bbn shop (hidden 1)",
        'password: {{ .Values.password | default "" | quote }}',
        "mc alias set store http://minio:9000 $USER $PASSWORD",
    ],
)
def test_a_script_without_a_literal_password_stays_visible(command):
    assert hide_secrets(command) == command


LIST_FORMS = {
    **{name: form for name, form in FORMS.items() if name not in ("shell", "continued")},
    "template with args": lambda words: "{{- if .on }}\n" + FORMS["args"](words) + "{{- end }}\n",
}


@pytest.mark.integration
@pytest.mark.parametrize("form", LIST_FORMS)
@pytest.mark.parametrize(
    "command",
    [
        "rabbitmqctl add_user shop {}",
        "/usr/sbin/rabbitmqctl -q change_password shop {}",
        "rabbitmqctl -n rabbit@db add_user shop {}",
        "mc --insecure alias set store http://minio:9000 shop {}",
        "htpasswd -bc /etc/auth shop {}",
        "htpasswd -nbB -C 10 shop {}",
        "mc alias set store http://minio:9000 shop {} --api s3v4",
    ],
)
def test_a_list_hides_a_password_by_its_position(command, form):
    shown = Mask().mask_text(LIST_FORMS[form](command.format(SECRET).split()))
    assert SECRET not in shown
    assert "shop" in shown or form == "template with a flow list"  # that is one line


def test_a_template_expression_counts_as_one_argument():
    text = "command:\n- rabbitmqctl\n- add_user\n- {{ .Values.user }}\n- %s\n{{ end }}"
    assert Mask().mask_text(text % SECRET) == text % "(hidden 1)"


@pytest.mark.parametrize(
    "lines",
    [
        'command: ["sh", "-c", "mysql -h {{ .Values.host | default "db" }} -uroot -p%s"]',
        'command: [mysql]\nargs: ["shop -p%s"]',
        "command: [mysql]\nargs: [\"shop -p'%s'\"]",
        "args:\n- mysql -h {{ .Values.host | lower }} -uroot -p%s",
        'script: |\n  redis-cli -h {{ .Values.host | default "db" | quote }} -a %s ping',
        "args:\n- htpasswd\n- -nb\n- shop\n{{- if .a }}\n- {{ .a }}\n{{- else }}\n- %s",
        "args:\n- redis-cli\n- -a\n{{- if .a }}\n- {{ .a }}\n{{- else }}\n- %s",
    ],
)
def test_a_template_hides_a_password_in_a_script_or_a_second_branch(lines):
    assert SECRET not in Mask().mask_text(lines % SECRET + "\n{{- end }}\n")


def test_a_flow_list_whose_password_is_an_expression_is_shown():
    text = 'command: ["redis-cli", "-a", "{{ .Values.password }}", "ping"]\n{{- end }}\n'
    assert Mask().mask_text(text) == text


@pytest.mark.parametrize(
    "start",
    [
        "rabbitmqctl add_user {{ .Values.user }}",
        "htpasswd -bc {{ .Values.folder }}/auth {{ .Values.user | quote }}",
        "mc alias set {{ .Values.alias }} http://{{ .Release.Name }}-minio:9000 admin",
    ],
)
def test_a_template_expression_in_a_script_counts_as_one_argument(start):
    text = f"args:\n- {start} %s\n{{{{- end }}}}\n"
    assert Mask().mask_text(text % SECRET) == text % "(hidden 1)"
    assert Mask().mask_text(text % "{{ .Values.word }}") == text % "{{ .Values.word }}"


@pytest.mark.parametrize("password", ["Ket)tle9x", '"(Kettle9x"', '"12:34tle9x"'])
def test_a_password_by_position_may_have_any_character(password):
    assert hide_secrets(f"$(rabbitmqctl add_user shop {password})") == (
        "$(rabbitmqctl add_user shop (hidden))"
    )


def test_a_quoted_password_is_hidden_whole():
    command = 'echo start && docker login -u me -p "amber fjord" example.org'
    assert hide_secrets(command) == "echo start && docker login -u me -p (hidden) example.org"


@pytest.mark.parametrize(
    ("words", "positions"),
    [
        pytest.param(
            ["mysql", "--host", "redis-cli", f"-p{SECRET}"], {3}, id="two programs, joined"
        ),
        pytest.param(["mysql", "redis-cli", "-a", SECRET], {3}, id="two programs, after a flag"),
        pytest.param(["redis-cli", "-a", ""], set(), id="an empty password"),
        pytest.param(["redis-cli", "-a", "mysql", "-port"], {2}, id="a password is no program"),
    ],
)
def test_each_program_in_a_command_has_its_own_flags(words, positions):
    assert password_positions(words) == positions


@pytest.mark.parametrize(
    ("previous", "item", "expected"),
    [
        pytest.param("-a", SECRET, True, id="after the flag"),
        pytest.param("-h", SECRET, False, id="after a different flag"),
        pytest.param("-a", "6379", False, id="a port"),
        pytest.param("-a", "48151623", True, id="a long number"),
        pytest.param("-a", "pearl", True, id="a short word"),
        pytest.param("-v", f"-p{SECRET}", True, id="joined"),
        pytest.param("-a", "-v", False, id="the next flag"),
    ],
)
def test_an_item_of_a_template_may_belong_to_any_of_its_programs(previous, item, expected):
    commands = UnparsedCommands("command: [redis-cli]\n{{ end }}\ncommand: [mysql]\n")
    assert commands.has_password([previous], item) is expected


@pytest.mark.parametrize("text", ["command: [redis-cli, -a, x]", "command: [mysql, -px]"])
def test_the_cheap_check_misses_no_list_with_a_password(text):
    assert may_have_client_password(text)
