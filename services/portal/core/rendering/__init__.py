"""HTML rendering shared by all pages: templates, labels, route parameters and error responses."""
