"""The fakes, builders and fixtures that tests without hosts share, in a folder for each subject."""
