"""Overloaded rescue sites, on which lamma's reward is compared with the optimum or with a greedy schedule."""
