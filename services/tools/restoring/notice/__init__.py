"""The page that takes the site's place while a recovery awaits the offices' receipts."""
