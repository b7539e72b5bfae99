// Lints the BPMN files that are named as arguments with the rules of Camunda Modeler, for the platform version that each declares.
// A warning fails too.
const fs = require("fs");
const { BpmnModdle } = require("bpmn-moddle");
const { Linter } = require("bpmnlint");
const NodeResolver = require("bpmnlint/lib/resolver/node-resolver");

const moddle = new BpmnModdle({
  modeler: require("modeler-moddle/resources/modeler.json"),
  zeebe: require("zeebe-bpmn-moddle/resources/zeebe.json"),
});

async function findings(file) {
  const { rootElement, warnings } = await moddle.fromXML(fs.readFileSync(file, "utf8"));
  const version = rootElement.get("modeler:executionPlatformVersion");
  if (!version) return ["modeler:executionPlatformVersion is missing"];
  const [major, minor] = version.split(".");
  const config = { extends: `plugin:camunda-compat/camunda-cloud-${major}-${minor}` };
  const reports = await new Linter({ config, resolver: new NodeResolver({ require }) }).lint(rootElement);
  return [
    ...warnings.map((w) => w.message),
    ...Object.entries(reports).flatMap(([rule, found]) => found.map((f) => `${f.id}: ${f.message} (${f.category}, ${rule})`)),
  ];
}

async function main(files) {
  if (files.length === 0) throw new Error("name the BPMN files to lint");
  for (const file of files) {
    for (const finding of await findings(file)) {
      console.log(`${file}: ${finding}`);
      process.exitCode = 1;
    }
  }
}

main(process.argv.slice(2));
