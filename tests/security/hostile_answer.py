"""An ssh server's end of a fetch that damages the answer: `hostile_answer.py SEED REPOSITORY`."""

import os
import subprocess
import sys
from random import Random


def damaged(rng: Random, data: bytes) -> bytes:
    """Bytes with a few of them flipped, lost, doubled, or put in."""
    result = bytearray(data)
    for _ in range(rng.randint(1, 4)):
        at = rng.randrange(len(result) + 1)
        size = rng.choice((1, 1, 4, 50, 5_000))
        match rng.randrange(5):
            case 0 if at < len(result):
                result[at] ^= 1 << rng.randrange(8)
            case 1:
                del result[at : at + size]
            case 2:
                result[at:at] = result[at : at + size]
            case 3:
                result[at:at] = rng.randbytes(size)
            case _:
                del result[at:]
    return bytes(result)


def answer(seed: int, repository: str) -> None:
    """Serve one request on stdin and stdout."""
    rng = Random(seed)
    at = int(2 ** rng.uniform(0, 16)) if rng.random() < 0.8 else 1 << 40
    server = subprocess.Popen(["git", "upload-pack", repository], stdout=subprocess.PIPE)
    assert server.stdout
    passed = 0
    while data := os.read(server.stdout.fileno(), 65_536):
        if passed <= at < passed + len(data):
            data = damaged(rng, data)
        passed += len(data)
        try:
            os.write(1, data)
        except BrokenPipeError:  # the other side has had enough
            break
    server.kill()


if __name__ == "__main__":
    answer(int(sys.argv[1]), sys.argv[2])
