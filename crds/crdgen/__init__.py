"""Generates the operator's C++ API and the reference pages from the CRDs; see crds/README.md."""
