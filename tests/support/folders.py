"""A pytest plugin. Each test's `tmp_path` has a new name, and is deleted if the test passes.

CI keeps these folders in memory. pytest's own fixture lists all earlier folders to find a free
number; if told to delete them, it gives the same path to the next test.
"""

import os
import re
import shutil
from contextlib import suppress
from itertools import count
from pathlib import Path

import pytest

_MAX_NAME_LENGTH = 26  # the path of a socket in the folder has a limit
_numbers = count()


@pytest.fixture
def tmp_path(request, tmp_path_factory):
    name = re.sub(r"\W", "_", request.node.name)[:_MAX_NAME_LENGTH]
    folder = tmp_path_factory.mktemp(f"{name}_{next(_numbers)}", numbered=False)
    failures, working_directory = request.session.testsfailed, Path.cwd()
    yield folder
    with suppress(FileNotFoundError):  # the test may have moved it
        os.chdir(working_directory)
    if request.session.testsfailed == failures:
        shutil.rmtree(folder, ignore_errors=True)
