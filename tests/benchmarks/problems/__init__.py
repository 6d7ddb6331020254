"""Well-known scheduling problems as site files. Each plan is checked against the problem itself."""
