"""One package per topic, with its routes, API, forms, documents, templates and scripts."""
