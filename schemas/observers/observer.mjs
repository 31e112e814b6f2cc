// observer.mjs -- prints each certified block. The argument is the genesis.
import { Client } from "perch-client";

for await (const block of new Client(process.argv[2]).blocks())
	console.log(block.height, block.hash);
