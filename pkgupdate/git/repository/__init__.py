"""Run Git in the user's repository: read its trees and the state of a merge, and commit."""
