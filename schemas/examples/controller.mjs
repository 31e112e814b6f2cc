// examples/controller.mjs -- a port's controller that asks an attendant in place
// of sensors. run/docs/integrating/own-controller.md shows it at a port of the demo.
//
//     node controller.mjs SETTINGS        a settings file of perch-controller

import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { Controller } from "perch-client";

const lines = []; // typed since the present question
let hasLeft = false;
let deafUntil = 0; // an answer to a withdrawn question must not count for the next one

/** Return the question about a task, and the action of each answer. */
function questionOf(controller, task) {
	const { aircraft, isLanding } = task;
	const time = (task.asked ?? task.until)?.toLocaleTimeString("en-GB");
	const clear = () => controller.clear(task);
	const postpone = () => controller.postpone(task);
	// The attendant has seen the aircraft, which a mere sensor cannot.
	const moved = () => controller.moved(task, { identified: true });

	if (task.kind === "Request" && isLanding)
		return [`${aircraft} ${task.isEmergency ? "has an EMERGENCY" : "asks to land"}. ` +
			`Is the ${task.isClosed ? "CLOSED " : ""}pad empty?`, { y: clear, n: postpone }];
	if (task.kind === "Request")
		return [`${aircraft} asks to take off. Is it on the pad, with nobody near? ` +
			`Answer n if it was put there after ${time}.`, { y: clear, n: postpone }];
	if (task.kind === "Clearance") // only this task lets an aircraft move
		return [`${aircraft} is CLEARED to ${isLanding ? "land" : "take off"} until ${time}. ` +
			`Answer y when it has ${isLanding ? "done so" : "left the pad empty"}, or n to stop it.`,
			{ y: moved, n: () => controller.revoke(task) }];
	if (task.kind === "Unreported")
		return [`STOP ${aircraft}: its clearance has ended. Has it ${isLanding ? "landed" : "taken off"}? ` +
			"Answer ? if you cannot tell yet.", { y: moved, n: () => controller.stayed(task), "?": postpone }];
	return [`${aircraft || "an intruder"} was here. Is the pad empty again?`,
		{ y: () => controller.vacated(task, { byPerson: true }), n: postpone }];
}

/** Ask until the attendant answers, or another task comes first. */
async function serve(controller, task) {
	const [question, actions] = questionOf(controller, task);
	const shown = new Set([task.key]);
	lines.length = 0; // an answer must be newer than its question
	console.log(`Pad ${task.pad}: ${question} [y/n]`);

	// These calls keep the heartbeat going.
	for (let tasks; (tasks = controller.tasks())[0]?.key === task.key; await setTimeout(200)) {
		for (const stop of tasks.filter((each) => each.kind === "Unreported" && !shown.has(each.key))) {
			console.log(`Pad ${stop.pad}: STOP ${stop.aircraft}, too.`);
			shown.add(stop.key);
		}
		const answer = lines.shift();
		if (answer !== undefined && performance.now() < deafUntil)
			console.log("The question has just changed. Read it, and answer again.");
		else if (Object.hasOwn(actions, answer)) return actions[answer]();
	}
	deafUntil = performance.now() + 2000;
	console.log(`Pad ${task.pad}: that question is withdrawn.`);
}

try {
	await using controller = Controller.fromConfig(process.argv[2]);
	using keyboard = createInterface(process.stdin);
	const leave = () => ((hasLeft = true), controller.close());

	controller.onLog = (text) => console.log(text);
	keyboard.on("line", (line) => lines.push(line.trim().toLowerCase()));
	process.stdin.on("end", leave);
	process.once("SIGINT", leave);
	for (;;) await serve(controller, await controller.nextTask());
} catch (error) {
	if (!hasLeft) console.error(`controller.mjs: ${error.message}`);
	process.exitCode = hasLeft ? 0 : 1;
}
