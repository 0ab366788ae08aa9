data:
  Makefile: |
    all:
    	echo 2
    x: z
