"""Controls log.py for `highwater play`: reads requests and prints answers, one JSON object a line.

Its arguments, such as `careful`, are passed to the controller.
"""
import json
import os
import subprocess
import sys
import threading
import time

from log import lines


class Driver:
    def hello(self, folder, settings, **others):
        self.folder, self.names, self.nodes = folder, settings['replicas'], {}
        self.asked, self.answers = 0, []
        return {'system': 'a replicated log', 'steps': ['write', 'read', 'start', 'kill', 'lose-power']}

    def run(self, name, *arguments, stdout=sys.stderr):
        command = [sys.executable, os.path.join(os.path.dirname(__file__), 'log.py'), *arguments]
        self.nodes[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=stdout)
        return self.nodes[name]

    def start(self):
        names = ','.join(self.names)
        controller = self.run('controller', 'controller', names, *sys.argv[1:], stdout=subprocess.PIPE)
        self.port = controller.stdout.readline().decode().strip()
        self.ask = lines(self.port)
        for name in self.names:
            self.step({'op': 'start', 'node': name})
        while not self.ask({})['leader']:
            time.sleep(0.01)
        return {}

    def step(self, step):
        op, node = step['op'], step.get('node')
        if op in ('write', 'read'):
            self.asked += 1
            threading.Thread(target=self.client, args=[self.ask({}), step], daemon=True).start()
        elif op == 'start':
            self.run(node, 'replica', node, self.file(node), self.port)
        else:
            self.nodes[node].kill()
            self.nodes[node].wait()
            if op == 'lose-power' and os.path.exists(self.file(node)):
                os.remove(self.file(node))  # Replicas never sync their logs.
        return {}

    def file(self, node):
        return os.path.join(self.folder, node + '.log')

    def client(self, now, step):
        """Sends a request to the leader, and repeats it until the leader knows of its election or is replaced.

        Without an answer, a write counts as refused, and a read as failed.
        """
        question = {'value': step['value']} if step['op'] == 'write' else {}
        try:
            controller, leader = lines(self.port), lines(now['up'][now['leader']]['port'])
            answer = leader(question)
            while answer.get('log', '') is None and controller({})['leader'] == now['leader']:
                time.sleep(0.01)
                answer = leader(question)
        except (KeyError, OSError, ValueError):
            answer = {'accepted': False, 'log': None}
        if step['op'] == 'write':
            self.answers.append({'write': step['write'], 'offset': None, **answer})
        elif answer['log'] is None:
            self.answers.append({'read': step['read'], 'failed': 'no leader answers'})
        else:
            self.answers.append({'read': step['read'], 'records': list(enumerate(answer['log']))})

    def observe(self):
        # Answers first: the state must include every write that counts as done.
        answers = [self.answers.pop(0) for _ in range(len(self.answers))]
        self.asked -= len(answers)
        now = self.ask({})
        nodes = {name: {'up': name in now['up']} for name in self.names}
        for name, node in now['up'].items():
            nodes[name]['end'] = node['end']
        seen = {name: now[name] for name in ('leader', 'epoch', 'isr')}
        return {**seen, 'nodes': nodes, 'answers': answers, 'at_rest': self.is_at_rest(now)}

    def is_at_rest(self, now):
        """Whether nothing more happens by itself."""
        running = [name for name in self.names if self.nodes[name].poll() is None]
        are_same = len({node['end'] for node in now['up'].values()}) < 2 and now['isr'] == sorted(now['up'])
        are_same = are_same and all(node['isr'] == now['isr'] for node in now['up'].values())
        return not self.asked and sorted(now['up']) == sorted(running) and (are_same or not now['leader'])

    def stop(self):
        for node in reversed(self.nodes.values()):
            node.kill()
            node.wait()
        return {'folders': [self.folder]}


driver = Driver()
for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = getattr(driver, request.pop('do'))(**request)
    except Exception as error:
        answer = {'error': repr(error)}
    print(json.dumps(answer), flush=True)
driver.stop()
