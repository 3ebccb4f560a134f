"""The conference (*hội nghị*), the approval of the ranking and the cluster's report."""
