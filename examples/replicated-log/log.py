"""A replicated log: a controller, and replicas, each a process on this machine.

    log.py controller NAME,NAME,... [careful]       prints its port
    log.py replica NAME FILE CONTROLLER_PORT

A write is acknowledged once all in-sync replicas have it; there must be at least two. A replica that stops leaves the
ISR, and joins again once it has the leader's log. If no replica is in sync, the log waits for its last leader.

That is a bug: the last leader may come back without its log, while another replica has all of it. A `careful`
controller waits for all replicas instead, and makes the one with the longest log the leader.
"""
import json
import os
import socket
import socketserver
import sys
import threading
import time

MIN_INSYNC = 2


def lines(port):
    """Connects to a port. Returns a function that sends a request, and returns the answer."""
    file = socket.create_connection(('127.0.0.1', port), timeout=60).makefile('rw')

    def ask(question):
        print(json.dumps(question), file=file, flush=True)
        return json.loads(file.readline())

    return ask


def serve(answer, gone=lambda name: None):
    """Answers requests on a free port, with a thread for each connection. Returns the port."""
    class Connection(socketserver.StreamRequestHandler):
        def handle(self):
            name = None
            try:
                for line in self.rfile:
                    question = json.loads(line)
                    name = question.get('name')
                    self.wfile.write(json.dumps(answer(question)).encode() + b'\n')
            except (OSError, ValueError):
                pass
            gone(name)

    server = socketserver.ThreadingTCPServer(('127.0.0.1', 0), Connection)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_address[1]


class Controller:
    """Knows the running replicas, the ISR and the leader. A replica counts as running while its connection is open."""

    def __init__(self, names, is_careful):
        self.names, self.is_careful, self.lock = names, is_careful, threading.Lock()
        self.up, self.isr, self.leader, self.last, self.epoch = {}, set(names), None, None, 0

    def answer(self, question):
        with self.lock:
            if name := question.get('name'):
                self.up[name] = {'port': question['port'], 'end': question['end'], 'isr': question['isr']}
                if name == self.leader:
                    self.isr |= {it for it, node in self.up.items() if node['port'] in question['caught_up']}
                self.elect()
            return {'leader': self.leader, 'epoch': self.epoch, 'isr': sorted(self.isr), 'up': dict(self.up)}

    def gone(self, name):
        with self.lock:
            if self.up.pop(name, None):
                self.isr.discard(name)
                self.elect()

    def elect(self):
        are_all_up = len(self.up) == len(self.names)
        if self.leader in self.up or not (self.epoch or are_all_up):
            return
        able = [name for name in self.names if name in self.isr and name in self.up]
        if not self.isr and not self.is_careful:
            able = [self.last] if self.last in self.up else []
        elif not self.isr and are_all_up:
            able = sorted(self.names, key=lambda name: -self.up[name]['end'])
        self.leader = able[0] if able else None
        if self.leader:
            self.isr.add(self.leader)
            self.last, self.epoch = self.leader, self.epoch + 1


class Replica:
    """Keeps the log in a file, one value a line. Followers copy the leader's log. Ports identify processes."""

    def __init__(self, name, file, controller):
        self.name, self.file, self.changed = name, file, threading.Condition()
        self.log = open(file).read().splitlines() if os.path.exists(file) else []
        self.now = {'leader': None, 'epoch': 0, 'isr': [], 'up': {}}
        self.ends, self.joined, self.copied = {}, set(), None
        self.port, ask = serve(self.answer), lines(controller)
        while True:
            with self.changed:
                self.joined |= {port for port, end in self.ends.items() if end == len(self.log)}
                state = {'name': name, 'port': self.port, 'end': len(self.log), 'caught_up': list(self.joined)}
                state['isr'] = self.now['isr']
            now = ask(state)
            with self.changed:
                if now['epoch'] != self.now['epoch']:
                    self.ends, self.joined = {}, set()
                self.now = now
                self.changed.notify_all()
            if now['leader'] not in (None, name):
                self.follow(now['up'][now['leader']]['port'], now['epoch'])
            time.sleep(0.005)

    def follow(self, leader, epoch):
        """Copies the leader's log. In a new epoch, reports an empty log before the first copy: its own may differ."""
        try:
            if self.copied != epoch:
                self.ask = lines(leader)
            end = len(self.log) if self.copied == epoch else 0
            log = self.ask({'by': self.port, 'end': end, 'epoch': epoch})['log']
        except (OSError, ValueError):
            self.copied = None
            return
        if log is not None:
            self.save(log)
            self.copied = epoch

    def save(self, log):
        if log != self.log:
            with open(self.file + '.new', 'w') as file:
                file.writelines(value + '\n' for value in log)
            os.replace(self.file + '.new', self.file)
            self.log = log

    def committed(self):
        """Number of records that every in-sync replica has. Replicas that may have just joined the ISR count too."""
        up = {name: node['port'] for name, node in self.now['up'].items() if name != self.name}
        members = [port for name, port in up.items() if name in self.now['isr'] or port in self.joined]
        return min([len(self.log)] + [self.ends.get(port, 0) for port in members])

    def answer(self, question):
        with self.changed:
            if self.now['leader'] != self.name or question.get('epoch', self.now['epoch']) != self.now['epoch']:
                return {'log': None, 'accepted': False}
            if 'by' in question:
                self.ends[question['by']] = question['end']
                self.changed.notify_all()
                return {'log': self.log}
            if 'value' not in question:
                return {'log': self.log[:self.committed()]}
            if len(self.now['isr']) < MIN_INSYNC:
                return {'accepted': False}
            offset = len(self.log)
            self.save(self.log + [question['value']])
            is_done = lambda: len(self.now['isr']) >= MIN_INSYNC and self.committed() > offset
            return {'accepted': self.changed.wait_for(is_done, timeout=30), 'offset': offset}


if __name__ == '__main__':
    if sys.argv[1] == 'controller':
        controller = Controller(sys.argv[2].split(','), 'careful' in sys.argv)
        print(serve(controller.answer, controller.gone), flush=True)
        threading.Event().wait()
    Replica(sys.argv[2], sys.argv[3], int(sys.argv[4]))
