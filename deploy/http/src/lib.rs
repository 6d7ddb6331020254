//! The HTTP interface of a standing team.
