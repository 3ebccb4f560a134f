"""An installation's home folder, secrets and stores, as the caretaker and the commands find them."""
