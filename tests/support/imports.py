"""Read the imports of Python source."""

import ast


def find_imports(source):
    """Yield every import statement, including those inside functions and conditions."""
    nodes = [ast.parse(source)]
    for node in nodes:
        if isinstance(node, ast.Import | ast.ImportFrom):
            yield node
        # Most nodes are parts of expressions, which cannot hold an import.
        children = ast.iter_child_nodes(node)
        nodes.extend(child for child in children if not isinstance(child, ast.expr))
