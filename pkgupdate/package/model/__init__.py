"""The data model of a package, which every stage may import."""
