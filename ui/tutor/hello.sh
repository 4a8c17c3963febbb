#!/bin/sh
# Line 3 has a mistake: there is no command "eco". Change it to "echo".
eco "hello from apex"
