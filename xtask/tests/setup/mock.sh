#!/bin/sh
# Stands in for the program that it is linked as. `id` prints ./uid; the others append to ./calls.
name=${0##*/}
if [ "$name" = id ]; then
  read -r number <uid && echo "$number"
  exit
fi
[ -e calls ] || status=$FAIL_FIRST_CALL
echo "$name $*" >>calls
exit "${status:-0}"
