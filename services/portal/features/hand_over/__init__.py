"""The page on which an authority hands a cluster over to its next chair."""
