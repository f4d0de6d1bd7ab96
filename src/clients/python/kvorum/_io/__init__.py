"""The two implementations of the Runtime port. Only they touch sockets, threads and tasks."""
