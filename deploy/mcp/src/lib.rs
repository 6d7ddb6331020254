//! An MCP server for worlds and standing teams.
