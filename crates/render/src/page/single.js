// A page with one run, whose data is embedded.

startPage();
const only = developed(readData());
openRun(only, stepInHash(only.steps.length - 1));
