"""observer.py -- prints each certified block. The argument is the genesis."""
import sys
import perch
for block in perch.Client(sys.argv[1]).blocks():
    print(block.height, block.hash, flush=True)
