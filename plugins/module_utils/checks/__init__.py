"""The one set of checks, which `status`, `doctor` and the watcher share: evidence in, findings out."""
