"""Makes, lists, opens and restores backups; the collection has the writer, which the hosts use too."""
