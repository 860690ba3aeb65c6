"""Configures an institution's server from its folder and one settings file."""
