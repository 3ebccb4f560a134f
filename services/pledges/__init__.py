"""The pledges service: emulation movements (campaigns), a cluster's pledge and its targets."""
