"""Delivery worlds with one ordinary change each, and weak greedy dispatchers' plans for them."""
