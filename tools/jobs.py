"""tools/jobs.sh for Python."""
import subprocess
from pathlib import Path


def jobs(*arguments: int) -> int:
    return int(subprocess.check_output([Path(__file__).with_suffix(".sh"), *map(str, arguments)]))
