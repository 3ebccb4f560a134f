"""The application's services, which are shipped as one container image and never uploaded to a package index."""
