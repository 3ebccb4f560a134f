"""The web portal: public pages, JSON API, the desk (workspace) and official documents."""
