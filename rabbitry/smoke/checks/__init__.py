"""The checks of `smoke`, which pytest runs. Names of files and tests are in `--json` and `--junit`."""
