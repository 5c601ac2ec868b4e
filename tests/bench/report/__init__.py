"""Turns the measurements of tests/bench/compare into tables and a chart."""
