data:
  Makefile: |
    all:
    	echo 1
    x: z
