quorate_library(queue
  SOURCES observer.cc contender.cc waiter.cc
  USES base proto watch)
