"""Operations on commit history: walk, bisect and replay."""
