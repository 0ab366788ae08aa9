"""The private values of a package."""

import pickle

from pkgupdate.secrets.documents import Mask
from pkgupdate.secrets.masks import NO_MASKS, Masks, combine_masks

HOST = Masks(frozenset({"db.corp"}), files=frozenset({"a.yaml"}))
KEY = Masks(frozenset({"wren1"}), frozenset({"wren1"}))
BOTH = combine_masks([HOST, NO_MASKS, KEY])


def test_a_file_loses_listed_texts_and_what_looks_secret():
    text = "host: db.corp\nlicence: wren1\npassword: Blue-Kettle-47\n"
    shown = "host: db.corp\nlicence: (hidden 1)\npassword: (hidden 2)\n"
    assert BOTH.of_secrets.mask_file(text, Mask()) == shown
    assert "db.corp" not in BOTH.mask_file(text, Mask())


def test_a_worker_can_send_masks_and_a_crash_log_does_not_show_them():
    assert BOTH.matcher.are_in("wren1")
    assert pickle.loads(pickle.dumps(BOTH)) == BOTH
    assert "a.yaml" in repr(BOTH) and "wren1" not in repr(BOTH)
