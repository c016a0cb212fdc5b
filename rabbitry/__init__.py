"""What the commands of `inv` do: reads JSON documents, starts Ansible, prints."""

import sys
from pathlib import Path

# The commands share the writer of backups with the hosts. An installed package has the collection beside it.
_LINKED = Path(__file__).resolve().parents[1] / ".ansible" / "collections"
if _LINKED.is_dir() and str(_LINKED) not in sys.path:
    sys.path.append(str(_LINKED))
