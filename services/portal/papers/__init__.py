"""The blocks of official documents, the data that their builders share, and their Word and Excel writers."""
